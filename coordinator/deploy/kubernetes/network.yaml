# Only the nodes may reach the Raft port. Any client with a token may use the API; restrict it to your services'
# namespaces.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: concordat
spec:
  podSelector:
    matchLabels: &nodes
      app.kubernetes.io/name: concordat-coordinator
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: http
    - from:
        - podSelector:
            matchLabels: *nodes
      ports:
        - port: raft
