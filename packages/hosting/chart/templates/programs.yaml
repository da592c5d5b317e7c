{{- $peers := list }}
{{- $secrets := list }}
{{- range .Values.oracles }}
  {{- if eq (empty .secret) (empty .url) }}{{ fail "each of oracles needs either a secret or a url" }}{{ end }}
  {{- $peers = append $peers (.url | default (printf "http://rackbond-%s:3000" .secret)) }}
  {{- if .secret }}{{ $secrets = append $secrets .secret }}{{ end }}
{{- end }}
{{- if ne (mod (len $peers) 3) 1 }}{{ fail "oracles must list all 3f+1 signers: 4, 7, 10 …" }}{{ end }}
{{- $all := concat $secrets (list .Values.keeper.secret .Values.api.secret) }}
{{- if ne (len $all) (len (uniq $all)) }}{{ fail "a key must not run twice: give each program its own secret" }}{{ end }}

{{- range .Values.oracles }}
  {{- if .secret }}
    {{- $settings := merge (dict "RACKBOND_PEERS" (join "," $peers)) (.settings | default dict) }}
    {{- include "rackbond.program" (dict "root" $ "verb" "oracle" "secret" .secret "filesOf" .secret "settings" $settings) }}
    {{- if $.Values.intake.replicas }}
      {{- $shared := omit (merge (dict) $settings $.Values.intake.settings $.Values.oracle.settings) "RACKBOND_REPORT_KEY" "RACKBOND_GAS_KEY" "RACKBOND_FILES" }}
      {{- include "rackbond.program" (dict "root" $ "verb" "intake" "secret" .secret "settings" $shared) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- if .Values.keeper.enabled }}
  {{- include "rackbond.program" (dict "root" $ "verb" "keeper" "secret" .Values.keeper.secret "settings" dict) }}
{{- end }}

{{- if .Values.api.enabled }}
  {{- $oracle := first $secrets | required "the API serves the files of an oracle: run one here, or set api.enabled=false" }}
  {{- $settings := dict "RACKBOND_PUBLIC_URL" (required "set api.publicUrl" .Values.api.publicUrl) }}
  {{- include "rackbond.program" (dict "root" $ "verb" "api" "secret" .Values.api.secret "filesOf" $oracle "settings" $settings) }}
{{- end }}
