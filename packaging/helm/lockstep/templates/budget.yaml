# Refuses to evict a pod while another one is not ready. maxUnavailable would not count a StatefulSet whose pod is missing.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ quote .Release.Name }}
spec:
  minAvailable: {{ sub .Values.members 1 }} # one less than the number of members
  selector:
    matchLabels: {app: {{ quote .Release.Name }}}
