# Build the jar first: mvn -Dmaven.test.skip package
FROM eclipse-temurin:25-jre
RUN useradd --system --uid 10001 --create-home concordat \
 && mkdir /data /opt/concordat && chown concordat /data
WORKDIR /home/concordat
# A training run during the image build creates an AOT cache, which halves a node's startup time.
# It mounts the whole context, because the mount of a missing jar would fail without naming the remedy.
# It runs as root, because after a build with a strict umask no other user can read the jar.
RUN --mount=type=bind,target=/tmp/context \
    jar=/tmp/context/target/concordat-coordinator.jar; \
    test -f $jar || { echo "${jar##*/} is missing. Build it first: mvn -Dmaven.test.skip package" >&2; exit 1; }; \
    java -jar $jar unpack --to=/opt/concordat \
 && chown -R concordat: /opt/concordat
USER concordat
VOLUME /data
EXPOSE 8700 8800
ENV CONCORDAT_DATADIR=/data
# Runs with the C2 compiler and -XX:MaxRAMPercentage=60 of the container's memory limit. JAVA_TOOL_OPTIONS overrides both;
# for a short demo set it to -XX:TieredStopAtLevel=1.
ENTRYPOINT ["java", "@/opt/concordat/start"]
