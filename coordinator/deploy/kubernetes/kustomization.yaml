# Three coordinators. This base has no tokens: apply it through the overlay that docs/operating/deployment.md shows.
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
    newTag: 0.13.0

configMapGenerator:
  - name: concordat-settings
    envs: [settings.env]

# The names stay the same, so Kubernetes updates the mounted files and the nodes reload them.
secretGenerator:
  - name: concordat-tokens
    files: [tokens]
    options: {disableNameSuffixHash: true}
  - name: concordat-participant-token
    envs: [tokens.env]
    options: {disableNameSuffixHash: true}
