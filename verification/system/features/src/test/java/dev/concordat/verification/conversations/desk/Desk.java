package dev.concordat.verification.conversations.desk;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.Prepare;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;

/** The initiating application of the clinic tests. It has no database. */
@SpringBootConfiguration
@EnableAutoConfiguration(exclude = {DataSourceAutoConfiguration.class, HibernateJpaAutoConfiguration.class})
public class Desk {

    @Bean
    public RestClient restClient(RestClient.Builder builder) {
        return builder.build();
    }

    @Bean
    public Visits visits() {
        return new Visits();
    }

    /** Runs work in a global transaction. */
    public static class Visits {

        /** Runs a conversation, in which a call sees the writes of earlier calls. */
        @GlobalTransactional(prepare = Prepare.ON_REQUEST)
        public void inConversation(Runnable work) {
            work.run();
        }

        /** Runs with early prepare, so a call does not see the writes of earlier calls. */
        @GlobalTransactional(prepare = Prepare.ON_RETURN)
        public void withEarlyPrepare(Runnable work) {
            work.run();
        }
    }
}
