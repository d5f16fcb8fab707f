package dev.concordat.verification.outbox;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.Prepare;
import dev.concordat.verification.support.Database;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.SenderContext;
import java.util.List;
import org.springframework.amqp.support.converter.SimpleMessageConverter;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.transaction.annotation.Transactional;

/** An application whose code does not mention the outbox. */
@SpringBootConfiguration
@EnableAutoConfiguration
@Import(Shop.Work.class)
public class Shop {

    static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    /** The auto-configurations to exclude for plain JDBC transactions. */
    public static final String JPA = "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration,"
            + "org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration";

    /** Gives a database a table of the application, so that the outbox does not wait for migrations. */
    static Database migrate(Database database) {
        new JdbcTemplate(new DriverManagerDataSource(database.url(), database.user(), database.password()))
                .execute("create table if not exists shop_note (id int)");
        return database;
    }

    public static void use(Database database, DynamicPropertyRegistry registry) {
        migrate(database);
        registry.add("spring.datasource.url", database::url);
        registry.add("spring.datasource.username", database::user);
        registry.add("spring.datasource.password", database::password);
    }

    /** Propagates one fixed trace, as a tracer's handler would. */
    @Bean
    ObservationRegistry observations() {
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig().observationHandler(new ObservationHandler<SenderContext<Object>>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return context instanceof SenderContext && "concordat.outbox.send".equals(context.getName());
            }

            @Override
            public void onStart(SenderContext<Object> context) {
                context.getSetter().set(context.getCarrier(), "traceparent", TRACE);
            }
        });
        return registry;
    }

    /** Stream's Rabbit binder brings Boot's AMQP starter, whose default converter would write text as JSON. */
    @Bean
    SimpleMessageConverter amqpConverter() {
        return new SimpleMessageConverter();
    }

    @Bean
    SimpleMeterRegistry meters(List<MeterBinder> binders) {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        binders.forEach(binder -> binder.bindTo(registry));
        return registry;
    }

    /** Runs code in each kind of transaction. */
    public static class Work {
        @GlobalTransactional
        public void global(Runnable work) {
            work.run();
        }

        /** Holds the messages that are sent without a local transaction. */
        @GlobalTransactional(prepare = Prepare.ON_RETURN)
        public void withEarlyPrepare(Runnable work) {
            work.run();
        }

        @Transactional
        public void local(Runnable work) {
            work.run();
        }

        @Transactional(readOnly = true)
        public void readOnly(Runnable work) {
            work.run();
        }

        @GlobalTransactional
        @Transactional
        public void both(Runnable work) {
            work.run();
        }
    }
}
