# Three coordinators. Set the values that docs/deployment.md lists, then run:
# kubectl apply -k coordinator/deploy/kubernetes
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: concordat

resources:
  - namespace.yaml
  - coordinators.yaml
  - services.yaml
  - disruption.yaml
  - network.yaml

images:
  - name: concordat-coordinator
    newTag: 0.1.0

configMapGenerator:
  - name: concordat-settings
    envs: [settings.env]

# A changed secret gets a new name, after which update.sh replaces the nodes one by one.
secretGenerator:
  - name: concordat-tokens
    files: [tokens]
  - name: concordat-participant-token
    envs: [tokens.env]
