name: squall-raft
description: squall's own Raft behind the C interface
speaks: log
library: builtin
messages: squall
settings: [all]
serves: [members, transfer, elect, message_types, log_indexes, terms]
evidence: [roles, applied, commits, causes]
