name: Bug report
description: Lockstep does something other than its manual says.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Report a vulnerability privately, as SECURITY.md describes. Remove tokens, passwords and private keys from all that you paste.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: How can we repeat it?
      description: Give the commands, requests or code. For a failure of the simulator, its `replay` line is enough.
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Versions
      description: Give the output of `lockstep version`, and the name and version of your client.
    validations:
      required: true
  - type: textarea
    id: cluster
    attributes:
      label: Cluster
      description: Paste the output of `lockstep status`, the options of a node, and the logs of all nodes from that time.
      render: text
