{{- $name := include "banyan.edge" . }}
{{- $pod := dict "root" . "role" "edge" }}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "banyan.labels" . | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "banyan.labels" . | nindent 6 }}
      app.kubernetes.io/component: edge
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: {{ .Values.edge.maxUnavailable }}
  template:
    metadata: {{- include "banyan.podMetadata" $pod | nindent 6 }}
    spec:
      {{- include "banyan.pod" $pod | nindent 6 }}
      terminationGracePeriodSeconds: 60
      serviceAccountName: {{ quote .Release.Name }}
      # containerd reaches the mirror at 127.0.0.1 on the host.
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- include "banyan.initContainers" $pod | nindent 6 }}
      containers:
        - name: banyan
          {{- if .Values.containerd.configure }}
          # Not in an init container, because preStop also runs before a restart of this container.
          command:
            - sh
            - -ec
            - |
              banyan mirror setup containerd --write "$0" ||
                echo "warning: some pulls on this machine bypass the mirror; fix the error above, and delete this pod" >&2
              exec banyan node --config /etc/banyan/node.conf
            - {{ quote .Values.containerd.configPath }}
          lifecycle:
            preStop:
              exec:
                command: [banyan, mirror, setup, containerd, --undo, {{ quote .Values.containerd.configPath }}]
          {{- else }}
          command: [banyan, node, --config, /etc/banyan/node.conf]
          {{- end }}
          ports:
            - { name: link, containerPort: {{ .Values.ports.link }} }
            - { name: metrics, containerPort: {{ .Values.ports.metrics }} }
            - { name: mirror, containerPort: {{ .Values.ports.mirror }} }
          {{- include "banyan.probes" $pod | nindent 10 }}
          {{- include "banyan.nodeContainer" $pod | nindent 10 }}
            {{- if .Values.containerd.configure }}
            - { name: containerd, mountPath: {{ quote .Values.containerd.configPath }} }
            {{- end }}
            {{- if .Values.containerd.contentStore }}
            - { name: content, mountPath: /var/run/banyan-content, readOnly: true }
            {{- end }}
      volumes:
        {{- with .Values.containerd.contentStore }}
        # With the type Directory, a host that keeps the store elsewhere would have no mirror at all.
        - { name: content, hostPath: { path: {{ quote . }}, type: DirectoryOrCreate } }
        {{- end }}
        - { name: temporary, emptyDir: { sizeLimit: 10Gi } }
        {{- include "banyan.hostVolumes" $pod | nindent 8 }}
        {{- include "banyan.volumes" $pod | nindent 8 }}
