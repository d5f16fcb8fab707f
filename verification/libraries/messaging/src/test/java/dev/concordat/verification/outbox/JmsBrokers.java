package dev.concordat.verification.outbox;

import jakarta.jms.ConnectionFactory;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.settings.impl.AddressFullMessagePolicy;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;

/** An embedded Artemis and an embedded ActiveMQ Classic. Both block the producers of full queues named "small.*". */
final class JmsBrokers implements AutoCloseable {

    private static final int SMALL_BYTES = 100_000;

    /** The queues whose messages the brokers reject. */
    final Set<String> forbidden = ConcurrentHashMap.newKeySet();

    private final EmbeddedActiveMQ artemis = new EmbeddedActiveMQ();
    private final BrokerService classic = new BrokerService();
    private final String classicUrl;

    enum JmsProvider {
        ARTEMIS,
        CLASSIC
    }

    JmsBrokers() {
        try {
            startArtemis();
            classicUrl = startClassic();
        } catch (Exception e) {
            throw new IllegalStateException("Could not start the JMS brokers", e);
        }
    }

    private void startArtemis() throws Exception {
        artemis.setConfiguration(new ConfigurationImpl()
                        .setPersistenceEnabled(false)
                        .setSecurityEnabled(false)
                        .setJMXManagementEnabled(false)
                        .setMaxDiskUsage(-1)
                        .addAddressSetting(
                                "small.#",
                                new AddressSettings()
                                        .setMaxSizeBytes(SMALL_BYTES)
                                        .setAddressFullMessagePolicy(AddressFullMessagePolicy.BLOCK))
                        .addAcceptorConfiguration("in-vm", "vm://7"))
                .start();
        artemis.getActiveMQServer().registerBrokerPlugin(new ActiveMQServerMessagePlugin() {
            @Override
            public void beforeSend(
                    ServerSession session,
                    Transaction transaction,
                    org.apache.activemq.artemis.api.core.Message message,
                    boolean direct,
                    boolean noAutoCreate)
                    throws ActiveMQException {
                if (forbidden.contains(message.getAddress())) {
                    throw new ActiveMQSecurityException("not allowed");
                }
            }
        });
    }

    private String startClassic() throws Exception {
        classic.setPersistent(false);
        classic.setUseJmx(false);
        classic.setUseShutdownHook(false);
        classic.setDataDirectory("target/activemq");
        PolicyEntry small = new PolicyEntry();
        small.setQueue("small.>");
        small.setMemoryLimit(SMALL_BYTES);
        PolicyMap policies = new PolicyMap();
        policies.setPolicyEntries(List.of(small));
        classic.setDestinationPolicy(policies);
        classic.setPlugins(new BrokerPlugin[] {
            broker -> new BrokerFilter(broker) {
                @Override
                public void send(ProducerBrokerExchange exchange, org.apache.activemq.command.Message message)
                        throws Exception {
                    if (forbidden.contains(message.getDestination().getPhysicalName())) {
                        throw new SecurityException("not allowed");
                    }
                    super.send(exchange, message);
                }
            }
        });
        TransportConnector connector = classic.addConnector("tcp://127.0.0.1:0");
        classic.start();
        return "tcp://127.0.0.1:" + connector.getConnectUri().getPort();
    }

    /** Returns a factory whose persistent sends wait for the broker only if {@code blocking} is set. */
    ConnectionFactory factory(JmsProvider provider, boolean blocking) {
        return switch (provider) {
            case ARTEMIS ->
                new org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory(
                        "vm://7?blockOnDurableSend=" + blocking);
            case CLASSIC ->
                new org.apache.activemq.ActiveMQConnectionFactory(classicUrl + "?jms.useAsyncSend=" + !blocking);
        };
    }

    @Override
    public void close() {
        try {
            artemis.stop();
            classic.stop();
        } catch (Exception e) {
            throw new IllegalStateException("Could not stop the JMS brokers", e);
        }
    }
}
