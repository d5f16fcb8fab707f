# What .ci/containers changes in docker-compose.yml, because its six JVMs run briefly and may share two busy cores.

x-service: &service
  environment: &environment
    JAVA_TOOL_OPTIONS: -XX:TieredStopAtLevel=1

x-coordinator: &coordinator
  environment:
    <<: *environment
    CONCORDAT_RAFT_ELECTIONTIMEOUT: 2s

services:
  n1: *coordinator
  n2: *coordinator
  n3: *coordinator
  bank-a: *service
  bank-b: *service
  transfer: *service
