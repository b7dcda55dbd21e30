# Runs a Banyan edge node on every machine of a Kubernetes cluster as a registry mirror, plus three core nodes as their
# seeds. Before you apply this file, set the image name (in two places) and the "security" settings.
# It does not encrypt traffic. For TLS, use the Helm chart in the directory "chart".
apiVersion: v1
kind: Namespace
metadata:
  name: banyan
  labels:
    # The DaemonSet uses the host's network and a host path.
    pod-security.kubernetes.io/enforce: privileged
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: banyan
  namespace: banyan
data:
  node.conf: |
    banyan {
      name = ${?BANYAN_NAME}

      # The core nodes find each other through their control ports.
      seed-nodes = [
        "banyan-seed-0.banyan-seeds:7350", "banyan-seed-1.banyan-seeds:7350", "banyan-seed-2.banyan-seeds:7350"
      ]

      # The pods of the DaemonSet run with --role edge, and use the link ports of the core nodes.
      edge-seeds = [
        "banyan-seed-0.banyan-seeds:7360", "banyan-seed-1.banyan-seeds:7360", "banyan-seed-2.banyan-seeds:7360"
      ]

      state-directory = "/var/lib/banyan/state"

      control { host = "0.0.0.0", port = 7350, advertised-host = ${?BANYAN_ADDRESS} }
      link { host = "0.0.0.0", port = 7360, advertised-host = ${?BANYAN_ADDRESS} }
      admin.port = 7370
      metrics { host = "0.0.0.0", port = 7380 }

      # The registries whose images the machines share.
      mirror { port = 5000, registries = ["docker.io", "ghcr.io", "quay.io", "registry.k8s.io"] }

      # The size limit of the image cache on each machine.
      origin.limit = 10 GiB

      # The pods do not start unless you configure certificates or set this to on. With on, anyone who can reach ports
      # 7350 and 7360 can join and send, so use it only if you trust all such pods and machines.
      security.insecure = off
    }
---
apiVersion: v1
kind: Service
metadata:
  name: banyan-seeds
  namespace: banyan
spec:
  clusterIP: None
  # The seeds must resolve each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    app: banyan-seed
  ports:
    - name: control
      port: 7350
    - name: link
      port: 7360
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: banyan-seed
  namespace: banyan
spec:
  replicas: 3
  serviceName: banyan-seeds
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: banyan-seed
  template:
    metadata:
      labels:
        app: banyan-seed
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "7380"
    spec:
      # The platform of the image.
      nodeSelector:
        kubernetes.io/os: linux
        kubernetes.io/arch: amd64
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: banyan-seed
      containers:
        - name: banyan
          image: registry.example.com/banyan:0.4.0
          env:
            - name: BANYAN_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: BANYAN_ADDRESS
              value: $(BANYAN_NAME).banyan-seeds
          ports:
            - name: control
              containerPort: 7350
            - name: link
              containerPort: 7360
          livenessProbe:
            httpGet:
              port: 7380
              path: /live
            initialDelaySeconds: 300
            periodSeconds: 20
            timeoutSeconds: 15
            failureThreshold: 6
          readinessProbe:
            httpGet:
              port: 7380
              path: /health
          resources:
            requests:
              cpu: 100m
              memory: 384Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            - name: config
              mountPath: /etc/banyan
            - name: data
              mountPath: /var/lib/banyan
            - name: temporary
              mountPath: /tmp
      volumes:
        - name: config
          configMap:
            name: banyan
        - name: data
          emptyDir:
            sizeLimit: 12Gi
        - name: temporary
          emptyDir: {}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: banyan
  namespace: banyan
spec:
  selector:
    matchLabels:
      app: banyan
  # A percentage, so that one broken machine does not stall an upgrade.
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 10%
  template:
    metadata:
      labels:
        app: banyan
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "7380"
    spec:
      # The platform of the image.
      nodeSelector:
        kubernetes.io/os: linux
        kubernetes.io/arch: amd64
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      # containerd reaches the mirror at 127.0.0.1 on the host.
      hostNetwork: true
      # Lets the pod write to its host path where SELinux is enforced.
      securityContext:
        seLinuxOptions:
          type: spc_t
      dnsPolicy: ClusterFirstWithHostNet
      tolerations:
        - operator: Exists
      containers:
        - name: banyan
          image: registry.example.com/banyan:0.4.0
          # Derive the node name from the machine name, with hyphens instead of dots.
          command:
            - sh
            - -c
            - exec env BANYAN_NAME="$(echo "$MACHINE" | tr . -)" banyan node --config /etc/banyan/node.conf --role edge
          env:
            - name: MACHINE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: BANYAN_ADDRESS
              valueFrom:
                fieldRef:
                  fieldPath: status.hostIP
          ports:
            - name: link
              containerPort: 7360
            - name: admin
              containerPort: 7370
            - name: mirror
              containerPort: 5000
          livenessProbe:
            httpGet:
              port: 7380
              path: /live
            initialDelaySeconds: 300
            periodSeconds: 20
            timeoutSeconds: 15
            failureThreshold: 6
          readinessProbe:
            httpGet:
              host: 127.0.0.1
              port: admin
              path: /health
          resources:
            requests:
              cpu: 100m
              memory: 384Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            - name: config
              mountPath: /etc/banyan
            - name: data
              mountPath: /var/lib/banyan
            - name: temporary
              mountPath: /tmp
      volumes:
        - name: config
          configMap:
            name: banyan
        - name: data
          hostPath:
            path: /var/lib/banyan
            type: DirectoryOrCreate
        - name: temporary
          emptyDir: {}
