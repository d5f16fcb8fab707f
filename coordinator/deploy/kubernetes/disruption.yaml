# A drain may evict only one node at a time, because decisions need two of the three.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: concordat
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: concordat-coordinator
