# A server does not report this number, so it skips the block with `if_supported` that has this step.
# The combinations do that block's work there, in less time.
- {only_if: {log_bytes: {at_least: 1}}, mark: reported}
