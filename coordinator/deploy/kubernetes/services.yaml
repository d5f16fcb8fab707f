# Routes initiators and participants to any node. A node that rejects new work is not ready, and when memory is low that
# applies to all nodes. Leases and inquiries must still reach them, or transactions in flight would never complete.
apiVersion: v1
kind: Service
metadata:
  name: concordat
spec:
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: concordat-coordinator
  ports:
    - name: http
      port: 8700
      targetPort: http
---
# For traffic between the nodes, and for clients that address single nodes. The nodes must find each other before any is
# ready.
apiVersion: v1
kind: Service
metadata:
  name: concordat-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: concordat-coordinator
  ports:
    - name: http
      port: 8700
      targetPort: http
    - name: raft
      port: 8800
      targetPort: raft
