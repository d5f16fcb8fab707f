package dev.concordat.verification.probe;

import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.Receipts;
import dev.concordat.outbox.internal.relay.RelayHook;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.verification.probe.History.Place;
import dev.concordat.verification.probe.Step.Service;
import dev.concordat.verification.probe.Step.Store;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Param;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.mybatis.spring.SqlSessionTemplate;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** Writes by MyBatis, TCC branches and messages. Each TCC method leaves a row whose mark ends with its effect. */
@Component
@ConditionalOnProperty(MixedServers.BROKER)
class MixedWrites {

    static final String INSERT = "insert into marker (run, mark) values (?, ?)";

    private final Service self;
    private final JdbcTemplate usual;
    private final JdbcTemplate warehouse;
    private final JmsTemplate jms;
    private final Map<JdbcTemplate, Markers> mappers = new ConcurrentHashMap<>();

    /** The MyBatis mapper. */
    interface Markers {
        @Insert("insert into marker (run, mark) values (#{run}, #{mark})")
        void insert(@Param("run") String run, @Param("mark") String mark);
    }

    MixedWrites(
            @Value("${spring.application.name}") String name,
            JdbcTemplate usual,
            @Qualifier("warehouse") JdbcTemplate warehouse,
            JmsTemplate jms) {
        this.self = Service.valueOf(name.toUpperCase(Locale.ROOT));
        this.usual = usual;
        this.warehouse = warehouse;
        this.jms = jms;
    }

    @Bean
    static JmsTemplate jmsTemplate(@Value("${" + MixedServers.BROKER + "}") String url) {
        JmsTemplate template = new JmsTemplate(new ActiveMQConnectionFactory(url));
        template.setDefaultDestinationName(MixedServers.QUEUE);
        return template;
    }

    @Bean
    static RelayHook relayMoments() {
        return new RelayHook() {
            @Override
            public void publish(Channel channel, List<Message> messages, Receipts receipts) throws Exception {
                messages.forEach(message -> reached(KillPoint.MESSAGE_READ, message));
                channel.publish(messages, receipts);
                receipts.published().forEach(message -> reached(KillPoint.MESSAGE_PUBLISHED, message));
            }
        };
    }

    private static void reached(KillPoint killPoint, Message message) {
        String[] words = new String(Objects.requireNonNull(message.payload()), StandardCharsets.UTF_8).split(" ", -1);
        Runs.reached(killPoint, words[0], words[1]);
    }

    boolean isMariaDb(Store store) {
        return MixedServers.isMariaDb(new Place(self, store));
    }

    void insert(JdbcTemplate database, String run, String mark) {
        mappers.computeIfAbsent(database, MixedWrites::mapper).insert(run, mark);
    }

    private static Markers mapper(JdbcTemplate database) {
        Configuration settings = new Configuration(
                new Environment("probe", new SpringManagedTransactionFactory(), database.getDataSource()));
        settings.addMapper(Markers.class);
        return new SqlSessionTemplate(new SqlSessionFactoryBuilder().build(settings)).getMapper(Markers.class);
    }

    void send(Store store, String run, String mark) {
        jms.convertAndSend(String.join(" ", run, mark, self.name(), store.name()));
        if (GlobalTransactionContext.current().isPresent()) {
            Runs.reached(KillPoint.MESSAGE_SENT, run, mark);
        }
    }

    @TccBranch(name = "reserve", confirm = "confirm", cancel = "release")
    public void reserve(String run, String mark, boolean fails) {
        attempt(usual, run, mark, fails);
    }

    void confirm(String run, String mark, boolean fails) {
        usual.update(INSERT, run, mark + " confirm");
        Runs.reached(KillPoint.TCC_CONFIRM, run, mark);
    }

    void release(String run, String mark, boolean fails) {
        usual.update(INSERT, run, mark + " cancel");
        Runs.reached(KillPoint.TCC_CANCEL, run, mark);
    }

    @TccBranch(name = "charge", confirm = "capture", cancel = "refund", external = true)
    @Transactional("warehouse")
    public void charge(String run, String mark, boolean fails) {
        attempt(warehouse, run, mark, fails);
    }

    void capture(String run, String mark, boolean fails) {
        warehouse.update(INSERT, run, mark + " confirm");
        Runs.reached(KillPoint.TCC_CONFIRM, run, mark);
    }

    void refund(String run, String mark, boolean fails) {
        warehouse.update(INSERT, run, mark + " refund");
        Runs.reached(KillPoint.TCC_CANCEL, run, mark);
    }

    private static void attempt(JdbcTemplate database, String run, String mark, boolean fails) {
        database.update(INSERT, run, mark + " try");
        Runs.reached(KillPoint.TCC_TRY, run, mark);
        if (fails) {
            throw new PlannedException("end of a try");
        }
    }

    /**
     * Replaces the TCC effects among a run's rows by their result: a row after a confirm, and none after a cancel. Only
     * an external branch may be cancelled without a try. Any other combination stays, as rows that the plan did not write.
     */
    static Map<String, List<Place>> settled(Map<String, List<Place>> rows) {
        Map<String, List<Place>> settled = new HashMap<>(rows);
        rows.keySet().stream()
                .filter(mark -> mark.contains(" "))
                .collect(Collectors.groupingBy(mark -> mark.substring(0, mark.indexOf(' '))))
                .forEach((mark, marks) -> {
                    String effects = marks.stream()
                            .sorted()
                            .flatMap(each -> rows.getOrDefault(each, List.of()).stream()
                                    .map(place -> each.substring(mark.length())))
                            .collect(Collectors.joining())
                            .strip();
                    if (Set.of("confirm try", "cancel try", "refund try", "refund")
                            .contains(effects)) {
                        marks.forEach(settled::remove);
                    }
                    if (effects.equals("confirm try")) {
                        settled.put(mark, rows.getOrDefault(mark + " confirm", List.of()));
                    }
                });
        return settled;
    }
}
