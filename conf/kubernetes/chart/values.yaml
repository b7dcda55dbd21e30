image:
  # Required. conf/kubernetes/Containerfile builds the image.
  repository: ""
  # "" = the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The name of the Banyan cluster. It cannot be changed after the first start.
cluster: banyan

# The platform of the image. A pod on any other machine would never become ready, and would stall upgrades.
nodeSelector:
  kubernetes.io/os: linux
  kubernetes.io/arch: amd64

# The edge pods open these ports on their hosts, except for control. admin and mirror listen on loopback.
ports:
  control: 7350
  link: 7360
  admin: 7370
  metrics: 7380
  mirror: 5000

mirror:
  # The registries whose images the machines share.
  registries: [docker.io, ghcr.io, quay.io, registry.k8s.io]

containerd:
  # Whether each edge pod adds the mirror to its host's containerd configuration while it runs. Without this, hosts share
  # images only if you configure their runtime yourself.
  configure: false
  # The config_path of containerd's CRI registry settings.
  configPath: /etc/containerd/certs.d
  # The content store, which the edge pods mount read-only to share the layers that their hosts already have. "" = none.
  # k3s has it below /var/lib/rancher/k3s/agent/containerd, and RKE2 below /var/lib/rancher/rke2/agent/containerd.
  contentStore: /var/lib/containerd/io.containerd.content.v1.content

# Additional CAs for registries and other origins. With containerd.configure, those in configPath are used as well.
trust:
  # Certificates in PEM: --set-file trust.ca=FILE
  ca: ""
  # The name of a ConfigMap whose values are certificates in PEM.
  configMap: ""

# The proxy for registries and other origins. If its URL contains a password, set https_proxy with extraEnvFrom instead.
proxy:
  url: ""
  # The hosts, domains and networks that are reached directly.
  exclude: []

site:
  # The label of a Kubernetes node that becomes its Banyan site. An init container reads it, which needs permission to
  # get nodes. "" = none; sites are then inferred from round-trip times.
  nodeLabel: topology.kubernetes.io/zone

metrics:
  # Whether to create a PodMonitor for the Prometheus operator. The pods always have prometheus.io annotations.
  podMonitor: false

# Further settings for all nodes, in HOCON, such as: banyan.link.up-limit = 400mbit
config: ""

# Further JVM options for the nodes, and for commands in their containers.
javaOptions: ""

# Additions to all core and edge pods, in the form of a pod specification.
podLabels: {}
podAnnotations: {}
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []

# The first core pod is the issuer. Its volume contains the CA's key.
core:
  replicas: 3
  # Whether a PodDisruptionBudget limits evictions to one core pod at a time.
  disruptionBudget: true
  # Whether an issuer with an empty volume waits for 'banyan ca restore' instead of creating a new cluster.
  awaitRestore: false
  # Your own Secret, whose key "token" enrols the other core pods. "" = RELEASE-core-token if it exists, or else a
  # token that the issuer creates.
  tokenSecret: ""
  storage:
    size: 4Gi
    # "" = the default storage class.
    className: ""
  # Must leave room on the volume.
  cacheLimit: 2 GiB
  priorityClassName: ""
  affinity: {}
  # These three add to the values of the same names for all pods.
  nodeSelector: {}
  extraVolumes: []
  extraVolumeMounts: []
  tolerations: []
  resources:
    requests: { cpu: 100m, memory: 384Mi }
    limits: { memory: 1Gi }

edge:
  # Your own Secret, whose key "token" enrols the edge pods. "" = RELEASE-edge-token if it exists, or else a token that
  # the issuer creates, which admits each host only under its own name.
  tokenSecret: ""
  # Keeps each machine's identity and image cache, and the files that it receives.
  hostPath: /var/lib/banyan
  # Whether 'helm uninstall' runs a pod on each machine that deletes the cache.
  cleanUp: true
  cacheLimit: 10 GiB
  maxUnavailable: 10%
  # Lets the pods write to host paths where SELinux is enforced. Ignored elsewhere.
  seLinuxType: spc_t
  priorityClassName: ""
  affinity: {}
  # These three add to the values of the same names for all pods.
  nodeSelector: {}
  extraVolumes: []
  extraVolumeMounts: []
  tolerations:
    - operator: Exists
  resources:
    requests: { cpu: 100m, memory: 384Mi }
    limits: { memory: 1Gi }
