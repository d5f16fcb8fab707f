package dev.concordat.participant.internal.detection;

import dev.concordat.participant.internal.support.ClassValues;
import java.util.List;

/** Classifies the classes on a thread's stack by what they reveal about its task. Thread-safe. */
final class StackFrames {

    /** What a class reveals about the code that it calls. */
    enum Kind {
        /** Starts work of its own, wherever it appears on the stack. */
        ENTRY_POINT,
        /** Starts work of its own if no application code has called it. */
        WORKER,
        /** Runs the callbacks of an asynchronous client if no application code has called it. */
        CLIENT,
        REACTOR,
        /** Reveals nothing. */
        FRAMEWORK,
        /** A class of the application, or of an unknown library. */
        APPLICATION
    }

    private static final List<String> ENTRY_POINTS = List.of(
            "jakarta.servlet.",
            "org.apache.catalina.",
            "org.apache.coyote.",
            "org.eclipse.jetty.server.",
            "io.undertow.",
            "sun.net.httpserver.",
            "io.grpc.internal.ServerImpl",
            "org.springframework.amqp.rabbit.listener.",
            "org.springframework.data.redis.listener.",
            "org.springframework.integration.endpoint.AbstractPollingEndpoint",
            "org.springframework.jms.listener.",
            "org.springframework.kafka.listener.",
            "org.springframework.messaging.handler.invocation.",
            "org.springframework.pulsar.listener.",
            "org.springframework.scheduling.config.Task$",
            "org.springframework.scheduling.support.ScheduledMethodRunnable",
            "org.springframework.beans.factory.support.AbstractAutowireCapableBeanFactory",
            "org.springframework.boot.SpringApplication",
            "org.springframework.batch.core.",
            "org.quartz.core.JobRunShell");

    /** The application also calls these libraries, for example to enqueue a job, and that is an ordinary write. */
    private static final List<String> WORKERS = List.of(
            "org.quartz.",
            "com.github.kagkarlsson.scheduler.",
            "org.jobrunr.",
            "org.springframework.batch.",
            "net.javacrumbs.shedlock.",
            "com.xxl.job.",
            "org.apache.shardingsphere.elasticjob.",
            "org.activiti.",
            "org.flowable.",
            "org.camunda.",
            "io.camunda.",
            "io.temporal.",
            "org.axonframework.",
            "org.apache.camel.",
            "io.debezium.",
            "com.rabbitmq.",
            "org.apache.activemq.",
            "org.apache.qpid.",
            "org.apache.kafka.streams.",
            "org.apache.rocketmq.",
            "org.apache.dubbo.",
            "org.eclipse.paho.",
            "io.nats.",
            "io.awspring.cloud.",
            "com.google.cloud.pubsub.",
            "com.netflix.discovery.",
            "de.codecentric.boot.admin.",
            "zipkin2.",
            "org.junit.platform.",
            "org.junit.jupiter.engine.",
            "org.testng.",
            "dev.concordat.outbox.internal.relay.");

    private static final List<String> CLIENTS = List.of(
            "jdk.internal.net.http.",
            "okhttp3.",
            "io.grpc.",
            "io.netty.",
            "org.apache.hc.",
            "org.apache.http.",
            "org.eclipse.jetty.client.",
            "org.apache.kafka.clients.producer.");

    private static final String INTERNAL = "dev.concordat.participant.internal.";

    /** The starter's classes that run the application's tasks, as opposed to the starter's own. */
    private static final List<String> TASK_WRAPPERS = List.of(
            INTERNAL + "adapter.feign.",
            INTERNAL + "adapter.grpc.Grpc",
            INTERNAL + "adapter.httpcomponents.",
            INTERNAL + "adapter.jdkhttp.",
            INTERNAL + "adapter.okhttp.",
            INTERNAL + "adapter.reactor.",
            INTERNAL + "adapter.resilience4j.",
            INTERNAL + "adapter.springcloud.CircuitBreakerPostProcessor",
            INTERNAL + "adapter.springweb.SpringWebAdapter",
            INTERNAL + "adapter.webflux.WatchedClientResponse",
            INTERNAL + "adapter.webflux.WebFluxAdapter",
            INTERNAL + "spring.threads.",
            INTERNAL + "transaction.outgoing.",
            INTERNAL + "transaction.context.PropagatingExecutor",
            INTERNAL + "transaction.context.ConflictObserver",
            INTERNAL + "transaction.context.Handover",
            INTERNAL + "transaction.context.Overloads");

    private static final ClassValue<Kind> KINDS = ClassValues.of(StackFrames::classify);

    private StackFrames() {}

    static Kind kindOf(Class<?> type) {
        return KINDS.get(type);
    }

    private static Kind classify(Class<?> type) {
        String name = type.getName();
        if (matches(ENTRY_POINTS, name)) {
            return Kind.ENTRY_POINT;
        }
        if (matches(WORKERS, name)
                || (name.startsWith(INTERNAL) && !matches(TASK_WRAPPERS, name) && CallSites.isStarterClass(type))) {
            return Kind.WORKER;
        }
        if (matches(CLIENTS, name)) {
            return Kind.CLIENT;
        }
        if (name.startsWith("reactor.")) {
            return Kind.REACTOR;
        }
        return CallSites.isFramework(type) ? Kind.FRAMEWORK : Kind.APPLICATION;
    }

    private static boolean matches(List<String> prefixes, String name) {
        return prefixes.stream().anyMatch(name::startsWith);
    }
}
