name: squall-node
description: squall's own Raft and key-value store; the default
speaks: squall
command: ["{bin}/squall-node", --node, "{name}", --incarnation, "{incarnation}", --network, "{network}",
          --control, "{control}", --state, "{state}", --log, "{log}", --seed, "{seed}", --cluster, "{cluster}",
          --settings, "{settings}"]
messages: squall
settings: [all]
serves: [members, transfer, elect, message_types, log_indexes, terms]
evidence: [roles, applied, commits, causes]
