package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import dev.concordat.participant.internal.jdbc.embedded.RefusingDataSource;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Tests whether a service has any DataSource that could participate. */
@ExtendWith(OutputCaptureExtension.class)
class EnlistmentStatusTest {

    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    private final EnlistmentStatus takingPart = new EnlistmentStatus(beans);

    private static DataSource embedded() {
        return new DriverManagerDataSource("jdbc:h2:mem:taking-part", "sa", "");
    }

    @Test
    void participationIsPossibleWithoutAnyDatabase() {
        assertThat(takingPart.isImpossible()).isFalse();
    }

    @Test
    void participationIsImpossibleIfAllAreEmbeddedOrExcluded() {
        assertThat(takingPart.refusing("tests", embedded())).isInstanceOf(RefusingDataSource.class);
        assertThat(takingPart.isImpossible()).isTrue();
        takingPart.isLetOut("reports");
        assertThat(takingPart.isImpossible()).isTrue();

        takingPart.takesPart("orders");

        assertThat(takingPart.isImpossible()).isFalse();
    }

    @Test
    void participationIsImpossibleIfTheOnlyDataSourceIsExcluded() {
        takingPart.isLetOut("reports");

        assertThat(takingPart.isImpossible()).isTrue();
    }

    @Test
    void createsPendingDataSourcesToDetermineTheStatus() {
        takingPart.isLetOut("reports");
        beans.registerBeanDefinition("orders", new RootBeanDefinition(DataSource.class, () -> {
            takingPart.takesPart("orders");
            return embedded();
        }));

        assertThat(takingPart.isImpossible()).isFalse();
    }

    @Test
    void embeddedDataSourceIsWarnedAboutOnce(CapturedOutput output) {
        takingPart.refusing("tests", embedded());
        assertThat(output).contains("dataSource=tests");
        takingPart.refusing("tests", embedded());

        assertThat(output.getAll().lines().filter(line -> line.contains("dataSource=tests")))
                .hasSize(1);
    }

    @Test
    void dataSourceIsEmbeddedOnlyIfAllTargetsAre() {
        assertThat(EnlistmentStatus.isEmbedded(List.of(embedded()))).isTrue();
        assertThat(EnlistmentStatus.isEmbedded(List.of())).isFalse();
        assertThat(EnlistmentStatus.isEmbedded(List.of(embedded(), mock()))).isFalse();
    }
}
