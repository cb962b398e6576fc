name: pysyncobj
description: PySyncObj, a Raft library in Python, with its journal on disk
speaks: maelstrom
command: [/usr/bin/python3, "{here}/pysyncobj_node.py"]
package: python3-pysyncobj
version_command: [/usr/bin/python3, -Bc, "from pysyncobj.version import VERSION; print(VERSION)"]
inherits: [PYTHONPATH]
warns_about: [PYTHONHOME, PYTHONHASHSEED, PYTHONOPTIMIZE, LD_PRELOAD, LD_LIBRARY_PATH]
settings: [election_timeout, heartbeat_interval]
evidence: [roles]
