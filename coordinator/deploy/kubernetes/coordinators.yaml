apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: concordat
  labels: &labels
    app.kubernetes.io/name: concordat-coordinator
spec:
  serviceName: concordat-nodes
  replicas: 3
  selector:
    matchLabels: *labels
  # On the first start, a node becomes ready only when there is a leader, which requires two nodes.
  podManagementPolicy: Parallel
  # With that policy a rolling update would replace a node while another one is down. After a change run update.sh.
  updateStrategy:
    type: OnDelete
  persistentVolumeClaimRetentionPolicy:
    # A node that restarts without its log refuses to start.
    whenDeleted: Retain
    whenScaled: Retain
  template:
    metadata:
      labels: *labels
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # A leader transfers leadership before it shuts down.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      # At most one node per machine, because losing a machine with two would lose the quorum.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector:
                matchLabels: *labels
              topologyKey: kubernetes.io/hostname
      containers:
        - name: coordinator
          image: concordat-coordinator
          ports:
            - name: http
              containerPort: 8700
            - name: raft
              containerPort: 8800
          envFrom:
            - configMapRef:
                name: concordat-settings
          env:
            - name: CONCORDAT_NODEID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # A pod keeps its name when it loses its volume, but a node id is never reused.
            - name: CONCORDAT_RAFT_RENEWNODEID
              value: "true"
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # Services and the command line resolve this name from other namespaces.
            - name: CONCORDAT_URL
              value: http://$(CONCORDAT_NODEID).concordat-nodes.$(NAMESPACE):8700
            - name: CONCORDAT_RAFT_ADDRESS
              value: $(CONCORDAT_NODEID).concordat-nodes:8800
            # The network policy allows only the coordinator nodes to reach the Raft port.
            - name: CONCORDAT_RAFT_TRUSTEDNETWORK
              value: "true"
            # These files are reloaded when they change.
            - name: CONCORDAT_SECURITY_TOKENFILE
              value: /etc/concordat/tokens
            - name: CONCORDAT_SECURITY_PARTICIPANTTOKENFILE
              value: /etc/concordat/participant-token
            - name: SERVER_ADDRESS
              value: 0.0.0.0
          startupProbe:
            httpGet: &alive
              path: /actuator/health/liveness
              port: http
            periodSeconds: 2
            # Under overload, a request on a new connection waits for up to 1.5 s.
            timeoutSeconds: 5
            # Includes up to 40 s in which a node waits for its name in DNS.
            failureThreshold: 90
          # Fails only when a restart may help.
          livenessProbe:
            httpGet: *alive
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            httpGet:
              path: /actuator/health/readiness
              port: http
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 2
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
            limits:
              # The image sizes the heap from this limit: -XX:MaxRAMPercentage=60.
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            - name: tokens
              mountPath: /etc/concordat
              readOnly: true
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 256Mi
        - name: tokens
          projected:
            defaultMode: 0440
            sources:
              - secret:
                  name: concordat-tokens
              - secret:
                  name: concordat-participant-token
                  items:
                    - key: CONCORDAT_SECURITY_PARTICIPANTTOKEN
                      path: participant-token
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
