package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

import com.zaxxer.hikari.HikariConfig;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.verification.support.ClosedPort;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Tests that beans whose writes would bypass global transactions are detected before they write. */
@ExtendWith(OutputCaptureExtension.class)
class StrayDataSourcesTest {

    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    private final DataSource server = new ScriptedDatabase("app");
    private final DataSource embedded = new DriverManagerDataSource("jdbc:h2:mem:strays", "sa", "");
    private final DataSource unreachable =
            new DriverManagerDataSource("jdbc:postgresql://" + ClosedPort.ADDRESS + "/nowhere");

    private void check(String... excluded) {
        new StrayDataSources(beans, new Exclusions(null, Set.of(excluded))).afterSingletonsInstantiated();
    }

    @Test
    void beanCreatedTooEarlyFailsStartup() {
        beans.registerSingleton("orders", server);

        assertThatThrownBy(this::check)
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("'orders'")
                .hasMessageContaining("was created before");
    }

    @Test
    void embeddedDataSourceFailsStartupToo() {
        beans.registerSingleton("tests", embedded);
        beans.registerSingleton("own", new JdbcTemplate(new DriverManagerDataSource("jdbc:h2:mem:own", "sa", "")));

        assertThatThrownBy(this::check).hasMessageContainingAll("'tests'", "created before the starter could wrap it");
        assertThatThrownBy(() -> check("tests")).hasMessageContainingAll("'own'", "is not a bean");
    }

    @Test
    void unreachableDataSourceOnlyCausesAWarning(CapturedOutput output) {
        beans.registerSingleton("template", new JdbcTemplate(unreachable));

        check();

        assertThat(output).contains("Could not determine whether a DataSource participates", "bean=template");
    }

    @Test
    void acceptsBeansWithAnExcludedOrEnlistingDataSource(CapturedOutput output) {
        beans.registerSingleton("reports", server);
        beans.registerSingleton("excluded", new JdbcTemplate(server));
        beans.registerSingleton("enlisting", new JdbcTemplate(new EnlistingDataSource(unreachable, mock())));

        check("reports");

        assertThat(output).doesNotContain("global transactions");
    }

    @Test
    void acceptsAnyDataSourceThatReturnsEnlistingConnections() {
        DataSource silent = new AbstractDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return new EnlistingDataSource(server, mock()).getConnection();
            }

            @Override
            public Connection getConnection(String user, String password) throws SQLException {
                return getConnection();
            }
        };
        beans.registerSingleton("template", new JdbcTemplate(silent));

        assertThatCode(this::check).doesNotThrowAnyException();
    }

    @Test
    void beanCanBeExcludedByItsOwnName() {
        beans.registerSingleton("template", new JdbcTemplate(server));

        assertThatThrownBy(this::check).hasMessageContaining("'template'").hasMessageContaining("that is not a bean");
        check("template");
    }

    /** For example a pool's configuration, through which no transaction writes. */
    @Test
    void skipsBeansThatNeverWriteInATransaction() {
        HikariConfig settings = new HikariConfig();
        settings.setDataSource(server);
        beans.registerSingleton("settings", settings);

        check();
    }
}
