{{- range $role := list "core" "edge" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include (print "banyan." $role) $ }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "banyan.labels" $ | nindent 4 }}
data:
  {{- with ($.Values.trust).ca }}
  {{- if or (not (contains "-----BEGIN CERTIFICATE-----" .)) (contains "PRIVATE KEY" .) }}
  {{- fail "trust.ca must contain certificates in PEM, and no key; pass a file with --set-file trust.ca=FILE" }}
  {{- end }}
  trusted.pem: {{ toJson . }}
  {{- end }}
  chart.conf: |
    cluster = {{ $.Values.cluster | toString | quote }}
    namespace = {{ quote $.Release.Namespace }}
    machine = ${BANYAN_MACHINE}
    site-label = {{ $.Values.site.nodeLabel | default "" | quote }}
    core { name = {{ include "banyan.core" $ | quote }}, service-account = {{ include "banyan.core" $ | quote }}, operator-token = {{ not (empty $.Values.core.tokenSecret) }} }
    edge { name = {{ include "banyan.edge" $ | quote }}, service-account = {{ quote $.Release.Name }}, operator-token = {{ not (empty $.Values.edge.tokenSecret) }} }
    operator-token = "/var/run/banyan-token/token"
    output = "/var/run/banyan-pod"
    await-restore = {{ $.Values.core.awaitRestore | default false }}
  node.conf: |
    include file("/var/run/banyan-pod/pod.conf")
    banyan {
      name = ${?BANYAN_NAME}
      role = {{ $role }}
      state-directory = "/var/lib/banyan/state"
      bulk.receive-directory = "/var/lib/banyan/received"
      join.timeout = 10m
      origin.limit = {{ (get $.Values $role).cacheLimit | quote }}
      admin.port = {{ $.Values.ports.admin }}
      link { host = ${?BANYAN_IP}, port = {{ $.Values.ports.link }}, advertised-host = ${?BANYAN_ADDRESS} }
      metrics { host = ${?BANYAN_IP}, port = {{ $.Values.ports.metrics }} }
      {{- if eq $role "core" }}
      control { host = ${?BANYAN_IP}, port = {{ $.Values.ports.control }}, advertised-host = ${?BANYAN_ADDRESS} }
      seed-nodes = [
      {{- range $i := until (int $.Values.core.replicas) }}
        "{{ include "banyan.core" $ }}-{{ $i }}.{{ include "banyan.domain" $ }}:{{ $.Values.ports.control }}"
      {{- end }}
      ]
      {{- else }}
      edge-seeds = [
      {{- range $i := until (int $.Values.core.replicas) }}
        "{{ include "banyan.core" $ }}-{{ $i }}.{{ include "banyan.domain" $ }}:{{ $.Values.ports.link }}"
      {{- end }}
      ]
      mirror { port = {{ $.Values.ports.mirror }}, registries = {{ toJson $.Values.mirror.registries }} }
      {{- if $.Values.containerd.contentStore }}
      mirror.content-store = "/var/run/banyan-content"
      {{- end }}
      {{- if $.Values.containerd.configure }}
      mirror.hosts-directory = {{ quote $.Values.containerd.configPath }}
      {{- end }}
      {{- end }}
    }
    {{- $.Values.config | nindent 4 }}
{{- end }}
