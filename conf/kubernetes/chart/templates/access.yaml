{{- $core := include "banyan.core" . }}
{{- $edge := include "banyan.edge" . }}
{{- range $name, $account := dict $core $core $edge .Release.Name }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ quote $account }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "banyan.labels" $ | nindent 4 }}
automountServiceAccountToken: false
{{- if eq $name $core }}
{{ include "banyan.accountPullSecrets" (dict "root" $ "account" $account) }}
{{- end }}
---
# The issuer's pod writes the data. The manifest has none, so that an upgrade keeps it.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-join
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "banyan.labels" $ | nindent 4 }}
type: Opaque
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "banyan.labels" $ | nindent 4 }}
rules:
  {{- if eq $name $core }}
  - { apiGroups: [""], resources: [secrets], resourceNames: [{{ $core }}-join, {{ $edge }}-join], verbs: [get, update] }
  {{- else }}
  - { apiGroups: [""], resources: [secrets], resourceNames: [{{ $edge }}-join], verbs: [get] }
  {{- end }}
  {{- if semverCompare "<1.30.0-0" $.Capabilities.KubeVersion.Version }}
  # The issuer reads a joining pod's host with that pod's token, which does not name the host in these versions.
  - { apiGroups: [""], resources: [pods], verbs: [get] }
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "banyan.labels" $ | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ quote $account }}, namespace: {{ $.Release.Namespace }} }
{{- end }}
{{- if .Values.site.nodeLabel }}
{{- $role := printf "%s-%s-nodes" .Release.Namespace .Release.Name }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role }}
  labels: {{- include "banyan.labels" . | nindent 4 }}
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role }}
  labels: {{- include "banyan.labels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role }} }
subjects:
  - { kind: ServiceAccount, name: {{ $core }}, namespace: {{ .Release.Namespace }} }
  - { kind: ServiceAccount, name: {{ .Release.Name | quote }}, namespace: {{ .Release.Namespace }} }
{{- end }}
