# Scrapes the services of docker-compose.yml. /actuator/prometheus needs no token.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: concordat-coordinator
    metrics_path: /actuator/prometheus
    static_configs:
      - targets: ["n1:8700", "n2:8700", "n3:8700"]
  - job_name: concordat-service
    metrics_path: /actuator/prometheus
    static_configs:
      - targets: ["bank-a:8711", "bank-b:8712", "transfer:8710"]
