package dev.concordat.outbox.internal.jms;

import dev.concordat.outbox.internal.capture.Outbox;
import dev.concordat.participant.internal.support.LibraryMember;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.lang.reflect.Field;
import java.util.Set;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.jms.connection.JmsResourceHolder;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.support.destination.DestinationResolver;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.transaction.support.ResourceHolderSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/** Runs the sends of a {@code JmsTemplate} on a copy that is connected to the outbox, while a global transaction is active. */
final class JmsCapture implements MethodInterceptor {

    private static final Set<String> CAPTURED = Set.of(
            "send", "convertAndSend", "execute", "sendAndReceive", "getConnectionFactory", "getDestinationResolver");
    private static final SpringObjenesis OBJENESIS = new SpringObjenesis();

    /** The template's own resolver may cache what it resolves, so it runs only when the message is published. */
    private static final DestinationResolver BY_NAME =
            (session, name, pubSub) -> new StoredDestination(name, pubSub, true).proxy();

    private final JmsTemplate template;
    private final StoringConnections connections;
    private final ConnectionFactory storing;

    JmsCapture(JmsTemplate template, StoringConnections connections) {
        this.template = template;
        this.connections = connections;
        this.storing = connections.factory();
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        String method = call.getMethod().getName();
        // A JmsClient copies the template through its getters, for each destination.
        if (!CAPTURED.contains(method)
                || !(method.startsWith("get")
                        ? BranchScope.current().isPresent()
                        : connections.outbox().applies())) {
            return call.proceed();
        }
        if (method.equals("sendAndReceive")) {
            throw Outbox.unsupported("JmsTemplate.sendAndReceive");
        }
        if (method.equals("getConnectionFactory")) {
            bindSessionToLocalTransaction();
        }
        JmsTemplate copy = copyTemplate();
        copy.setConnectionFactory(storing);
        copy.setDestinationResolver(BY_NAME);
        copy.setSessionTransacted(false);
        return method.startsWith("get")
                ? AopUtils.invokeJoinpointUsingReflection(copy, call.getMethod(), call.getArguments())
                : invokeInSession(copy, call);
    }

    /** Does for the copies that a {@code JmsClient} makes what {@link #invokeInSession} does for one call. */
    private void bindSessionToLocalTransaction() throws JMSException {
        if (TransactionSynchronizationManager.isSynchronizationActive()
                && !TransactionSynchronizationManager.hasResource(storing)) {
            Connection connection = storing.createConnection();
            JmsResourceHolder holder = new JmsResourceHolder(connection, connection.createSession());
            TransactionSynchronizationManager.registerSynchronization(
                    new ResourceHolderSynchronization<>(holder, storing) {});
            TransactionSynchronizationManager.bindResource(storing, holder);
        }
    }

    /** With a session bound already, Spring registers no synchronization, which the starter would warn about. */
    private @Nullable Object invokeInSession(JmsTemplate copy, MethodInvocation call) throws Throwable {
        boolean transacted =
                template.isSessionTransacted() && call.getMethod().getName().equals("execute");
        Connection connection = storing.createConnection();
        Session session = transacted ? connections.transactedSession() : connection.createSession();
        Object outer = TransactionSynchronizationManager.unbindResourceIfPossible(storing);
        TransactionSynchronizationManager.bindResource(storing, new JmsResourceHolder(connection, session));
        try {
            Object result = AopUtils.invokeJoinpointUsingReflection(copy, call.getMethod(), call.getArguments());
            // After an exception, uncommitted messages are dropped, unless they belong to a local transaction.
            session.commit();
            return result;
        } finally {
            TransactionSynchronizationManager.unbindResource(storing);
            if (outer != null) {
                TransactionSynchronizationManager.bindResource(storing, outer);
            }
        }
    }

    /** The copy has the template's class, so that overridden methods apply. */
    private JmsTemplate copyTemplate() {
        JmsTemplate copy = OBJENESIS.newInstance(template.getClass());
        for (Field field : LibraryMember.fieldsOf(template)) {
            ReflectionUtils.setField(field, copy, ReflectionUtils.getField(field, template));
        }
        // This inner object would still create its connections through the template.
        Object original = JmsMember.RESOURCE_FACTORY.get(template);
        if (original != null) {
            Object resources = OBJENESIS.newInstance(original.getClass());
            JmsMember.RESOURCE_FACTORY_OWNER.set(resources, copy);
            JmsMember.RESOURCE_FACTORY.set(copy, resources);
        }
        return copy;
    }
}
