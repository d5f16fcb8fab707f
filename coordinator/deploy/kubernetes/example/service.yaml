# What Concordat needs in the Deployment of a service. It is not part of the base. Create the secret once, and copy it to
# every namespace that has such services:
# kubectl create secret generic concordat-propagation --from-literal=secrets="$(openssl rand -hex 32)"
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orders
spec:
  replicas: 2
  selector:
    matchLabels: {app: orders}
  template:
    metadata:
      labels: {app: orders}
    spec:
      # Covers the sleep below (5 s), the waits for conversations and for listeners (30 s each), and that for prepared
      # branches (5 s).
      terminationGracePeriodSeconds: 75
      containers:
        - name: orders
          image: orders
          env:
            - name: CONCORDAT_COORDINATOR_URLS
              value: http://concordat-nodes.concordat:8700
            # This service's line in the file "tokens".
            - name: CONCORDAT_COORDINATOR_TOKEN
              valueFrom:
                secretKeyRef: {name: orders, key: concordat-token}
            - name: CONCORDAT_PROPAGATION_SECRETS
              valueFrom:
                secretKeyRef: {name: concordat-propagation, key: secrets}
          lifecycle:
            # The pod must leave its Service before it starts to refuse new transactions. The sleep action needs
            # Kubernetes 1.30, but no sleep command in the image, which Spring Boot's default image lacks.
            preStop:
              sleep: {seconds: 5}
