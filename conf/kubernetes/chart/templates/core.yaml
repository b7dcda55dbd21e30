{{- $name := include "banyan.core" . }}
{{- $pod := dict "root" . "role" "core" }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "banyan.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # The core pods must resolve each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "banyan.labels" . | nindent 4 }}
    app.kubernetes.io/component: core
  ports:
    - { name: control, port: {{ .Values.ports.control }} }
    - { name: link, port: {{ .Values.ports.link }} }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "banyan.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.core.replicas }}
  serviceName: {{ $name }}
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "banyan.labels" . | nindent 6 }}
      app.kubernetes.io/component: core
  template:
    metadata: {{- include "banyan.podMetadata" $pod | nindent 6 }}
    spec:
      {{- include "banyan.pod" $pod | nindent 6 }}
      terminationGracePeriodSeconds: 60
      serviceAccountName: {{ $name }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "banyan.labels" . | nindent 14 }}
              app.kubernetes.io/component: core
      {{- include "banyan.initContainers" $pod | nindent 6 }}
      containers:
        - name: banyan
          command: [banyan, node, --config, /etc/banyan/node.conf]
          ports:
            - { name: control, containerPort: {{ .Values.ports.control }} }
            - { name: link, containerPort: {{ .Values.ports.link }} }
            - { name: metrics, containerPort: {{ .Values.ports.metrics }} }
          {{- include "banyan.probes" $pod | nindent 10 }}
          {{- include "banyan.nodeContainer" $pod | nindent 10 }}
            - { name: api-ca, mountPath: /var/run/banyan-api-ca, readOnly: true }
      volumes:
        # The issuer has the API server verify the service account tokens of joining pods.
        - { name: api-ca, projected: { sources: [{ configMap: { name: kube-root-ca.crt } }] } }
        - { name: temporary, emptyDir: { sizeLimit: 1Gi } }
        {{- include "banyan.volumes" $pod | nindent 8 }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.core.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests: { storage: {{ .Values.core.storage.size }} }
{{- if dig "disruptionBudget" true .Values.core }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "banyan.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  {{- if semverCompare ">=1.27.0-0" .Capabilities.KubeVersion.Version }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  {{- end }}
  selector:
    matchLabels:
      {{- include "banyan.labels" . | nindent 6 }}
      app.kubernetes.io/component: core
{{- end }}
