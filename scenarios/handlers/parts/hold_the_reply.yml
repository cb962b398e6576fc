# The sender gets the request that `asked` has held. Its reply stays in `late`.
- {fault: hold, id: late, src: sender, dst: receiver, messages: $reply}
- heal: asked
- {include: is_held.yml, with: {fault: late}}
- sleep: 5ms
