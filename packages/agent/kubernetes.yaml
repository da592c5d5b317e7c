# The Rackbond agent on each GPU node of a cluster with NVIDIA's GPU operator. README.md, beside this file, has the steps.
apiVersion: v1
kind: Namespace
metadata:
  name: rackbond
  labels:
    pod-security.kubernetes.io/enforce: privileged # the agent keeps its key and data in a folder of the node
---
# An address at which each agent reaches the exporter on its own node, and never another one.
apiVersion: v1
kind: Service
metadata:
  name: rackbond-dcgm-exporter
  namespace: gpu-operator # the namespace of the exporter
spec:
  selector:
    app: nvidia-dcgm-exporter # if the GPU operator runs with DRA: nvidia-dcgm-exporter-dra
  internalTrafficPolicy: Local
  ports:
    - port: 9400
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: rackbond-agent
  namespace: rackbond
data:
  # Yours: the oracles, the chain and its telemetry contract.
  RACKBOND_AGENT_ORACLE: https://oracle-0.example,https://oracle-1.example,https://oracle-2.example,https://oracle-3.example
  RACKBOND_AGENT_CHAIN_ID: "1"
  RACKBOND_AGENT_TELEMETRY: "0x0000000000000000000000000000000000000000"
  # To seal the readings: /etc/rackbond-seal/seal.keys, from the Secret rackbond-seal.
  RACKBOND_AGENT_SEAL: ""
  # The same in every cluster.
  RACKBOND_AGENT_EXPORTER: http://rackbond-dcgm-exporter.gpu-operator.svc:9400/metrics
  RACKBOND_AGENT_EXPORTER_HTTP: "yes"
  RACKBOND_AGENT_METRICS_HOST: 0.0.0.0 # the pod's own address, for the probe and for Prometheus
  RACKBOND_AGENT_NODE_ID: auto
  RACKBOND_AGENT_KEY: pem:/var/lib/rackbond-agent/node.pem
  RACKBOND_AGENT_DEVICES: /etc/rackbond/identities.ndjson
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: rackbond-agent
  namespace: rackbond
spec:
  selector:
    matchLabels:
      app: rackbond-agent
  template:
    metadata:
      labels:
        app: rackbond-agent
    spec:
      # Where the exporter runs, without DRA or with it. An upgrade of the driver changes the label's value to
      # paused-for-driver-upgrade, and the agent stays.
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - { key: nvidia.com/gpu.deploy.dcgm-exporter, operator: Exists }
                  - { key: nvidia.com/gpu.deploy.dcgm-exporter, operator: NotIn, values: ["false"] }
              - matchExpressions:
                  - { key: nvidia.com/gpu.deploy.dcgm-exporter-dra, operator: Exists }
                  - { key: nvidia.com/gpu.deploy.dcgm-exporter-dra, operator: NotIn, values: ["false"] }
      tolerations:
        - key: nvidia.com/gpu
          operator: Exists
          effect: NoSchedule
      automountServiceAccountToken: false
      securityContext:
        runAsUser: 1000
        runAsGroup: 1000
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      initContainers:
        - name: folder # Kubernetes makes the node's folder for root
          image: registry.example/rackbond-agent:0.10.0
          command: [chown, "1000:1000", /var/lib/rackbond-agent]
          securityContext:
            runAsUser: 0
            runAsNonRoot: false
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              add: [CHOWN]
          volumeMounts:
            - name: data
              mountPath: /var/lib/rackbond-agent
        - name: enrol # makes the node's key, and prints the node's rows for the list of devices
          image: registry.example/rackbond-agent:0.10.0
          args: [enrol]
          envFrom:
            - configMapRef:
                name: rackbond-agent
          env:
            - name: RACKBOND_AGENT_HOSTNAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/rackbond-agent
      containers:
        - name: agent
          image: registry.example/rackbond-agent:0.10.0
          envFrom:
            - configMapRef:
                name: rackbond-agent
          env:
            - name: RACKBOND_AGENT_HOSTNAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: RACKBOND_AGENT_LOT_ID # the container waits until the lot is registered and this map exists
              valueFrom:
                configMapKeyRef:
                  name: rackbond-lot
                  key: lot-id
          ports:
            - name: metrics
              containerPort: 9464
          readinessProbe:
            httpGet:
              path: /healthz
              port: metrics
          resources:
            requests:
              cpu: 20m
              memory: 128Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/rackbond-agent
            - name: lot
              mountPath: /etc/rackbond
              readOnly: true
            - name: seal
              mountPath: /etc/rackbond-seal
              readOnly: true
      volumes:
        - name: data
          hostPath:
            path: /var/lib/rackbond-agent
            type: DirectoryOrCreate
        - name: lot
          configMap:
            name: rackbond-lot
            optional: true # it is made after the nodes have enrolled
        - name: seal
          secret:
            secretName: rackbond-seal
            optional: true
