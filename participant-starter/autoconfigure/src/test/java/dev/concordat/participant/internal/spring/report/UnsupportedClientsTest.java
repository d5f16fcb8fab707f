package dev.concordat.participant.internal.spring.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.r2dbc.spi.ConnectionFactory;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Tests that clients that cannot participate are reported at startup. */
class UnsupportedClientsTest {

    private final StaticListableBeanFactory beans = new StaticListableBeanFactory();

    @Test
    void reactiveDatabaseClientIsReported() {
        beans.addBean("ledger", Mockito.mock(ConnectionFactory.class));
        beans.addBean("other", "no database");

        assertThat(new UnsupportedClients(beans).all()).singleElement().satisfies(one -> {
            assertThat(one.kind()).isEqualTo("ConnectionFactory");
            assertThat(one.name()).isEqualTo("ledger");
            assertThat(one.status().label()).isEqualTo("does not participate");
            assertThat(one.reason()).contains("use JDBC or JPA");
        });
    }

    @Test
    void absentLibraryHasNoBeans() {
        assertThat(ClassUtils.isPresent("com.mongodb.client.MongoClient", null)).isFalse();

        assertThat(new UnsupportedClients(beans).all()).isEmpty();
    }
}
