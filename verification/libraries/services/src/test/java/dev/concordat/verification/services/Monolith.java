package dev.concordat.verification.services;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.pools.Pool;
import dev.concordat.verification.services.app.Application;
import dev.concordat.verification.services.app.Broker;
import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.script.Execution;
import dev.concordat.verification.services.script.Script;
import dev.concordat.verification.services.script.ServiceBeans;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jms.core.JmsTemplate;

/**
 * The code of all services on one thread, without the starter. A request has one plain local transaction per database,
 * and a call is a method call. Spring commits a transacted JMS session after those transactions.
 */
final class Monolith implements Execution.Host {

    final Broker broker = new Broker();
    final List<Tables> tables = new ArrayList<>();

    private final List<ServiceBeans> modules = new ArrayList<>();

    Monolith(Service service, Resources resources) throws SQLException {
        for (int index = 0; index < Script.SERVICES; index++) {
            tables.add(resources.add(new Tables(service.server())));
            JmsTemplate jms = new JmsTemplate(broker.connectionFactory());
            jms.setSessionTransacted(true);
            ConfigurableApplicationContext context = resources.add(Application.startPlain(
                    service, Pool.HIKARI.create(tables.getLast().database, 2, true), jms, ServiceBeans.class));
            assertThat(context.getBeansOfType(Object.class).values())
                    .as("the beans of the monolith")
                    .noneMatch(bean -> bean.getClass().getName().matches("dev\\.concordat\\.(?!verification\\.).*"));
            modules.add(context.getBean(ServiceBeans.class));
        }
    }

    @Override
    public ServiceBeans beans(int service) {
        return modules.get(service);
    }

    @Override
    public String request(int service, Callable<String> handler) throws Exception {
        try {
            return inTransactions(0, handler);
        } catch (Exception e) {
            // Spring's cache keeps the values of a rolled-back transaction, which the services must not imitate.
            modules.forEach(ServiceBeans::clearCache);
            throw e;
        }
    }

    private String inTransactions(int database, Callable<String> handler) throws Exception {
        return database == modules.size()
                ? handler.call()
                : beans(database).boundaries().monolith(() -> inTransactions(database + 1, handler));
    }

    @Override
    public String call(int from, int to, Callable<String> handler) throws Exception {
        return handler.call();
    }
}
