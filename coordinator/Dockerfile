# Build the jar first: mvn -Dmaven.test.skip package
FROM eclipse-temurin:25-jre
RUN useradd --system --uid 10001 --create-home concordat \
 && mkdir /data /opt/concordat && chown concordat /data /opt/concordat
USER concordat
WORKDIR /home/concordat
# A training run during the image build creates an AOT cache, which halves a node's startup time.
RUN --mount=type=bind,source=target/concordat-coordinator.jar,target=/tmp/concordat-coordinator.jar \
    java -jar /tmp/concordat-coordinator.jar unpack --to=/opt/concordat
VOLUME /data
EXPOSE 8700 8800
ENV CONCORDAT_DATADIR=/data
# Runs with the C2 compiler and -XX:MaxRAMPercentage=60 of the container's memory limit. JAVA_TOOL_OPTIONS overrides both;
# for a short demo set it to -XX:TieredStopAtLevel=1.
ENTRYPOINT ["java", "@/opt/concordat/start"]
