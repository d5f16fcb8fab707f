package dev.concordat.verification.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.postgresql.Bucket4jPostgreSQL;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cloud.task.repository.support.SimpleTaskRepository;
import org.springframework.cloud.task.repository.support.TaskExecutionDaoFactoryBean;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.oauth2.client.JdbcOAuth2AuthorizedClientService;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClient;
import org.springframework.security.oauth2.client.registration.ClientRegistration;
import org.springframework.security.oauth2.core.AuthorizationGrantType;
import org.springframework.security.oauth2.core.OAuth2AccessToken;
import org.springframework.security.web.authentication.rememberme.JdbcTokenRepositoryImpl;
import org.springframework.security.web.authentication.rememberme.PersistentRememberMeToken;

/** Tests that the writes of infrastructure libraries survive an abort. */
@Tag("slow")
class IndependentLibrariesIT extends ShopFixture {

    @Test
    void cloudTaskKeepsItsExecution() {
        SimpleTaskRepository tasks = new SimpleTaskRepository(new TaskExecutionDaoFactoryBean(dataSource));

        abort(() -> tasks.createTaskExecution(aborted));

        assertThat(column("select task_name from task_execution")).containsExactly(aborted);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void bucket4jKeepsItsTokensConsumed(boolean advisoryLock) {
        var buckets = advisoryLock
                ? Bucket4jPostgreSQL.advisoryLockBasedBuilder(dataSource).build()
                : Bucket4jPostgreSQL.selectForUpdateBasedBuilder(dataSource).build();
        Bucket bucket = buckets.getProxy(
                advisoryLock ? 1L : 2L,
                () -> BucketConfiguration.builder()
                        .addLimit(limit -> limit.capacity(10).refillIntervally(1, Duration.ofDays(1)))
                        .build());

        abort(() -> {
            bucket.tryConsume(1);
            local.executeWithoutResult(status -> bucket.tryConsume(2));
        });

        assertThat(bucket.getAvailableTokens()).isEqualTo(7);
    }

    @Test
    void securityKeepsAnOAuth2Token() {
        ClientRegistration client = ClientRegistration.withRegistrationId("stock")
                .clientId("shop")
                .authorizationGrantType(AuthorizationGrantType.CLIENT_CREDENTIALS)
                .tokenUri("unused")
                .build();
        var token = new OAuth2AccessToken(OAuth2AccessToken.TokenType.BEARER, "token", Instant.EPOCH, Instant.now());
        var store = new JdbcOAuth2AuthorizedClientService(jdbc, id -> client);

        abort(() -> store.saveAuthorizedClient(
                new OAuth2AuthorizedClient(client, aborted, token), new TestingAuthenticationToken(aborted, "")));

        assertThat(column("select principal_name from oauth2_authorized_client"))
                .containsExactly(aborted);
    }

    @Test
    @SuppressWarnings("removal") // The store extends JdbcDaoSupport.
    void securityKeepsARememberMeToken() {
        jdbc.execute(JdbcTokenRepositoryImpl.CREATE_TABLE_SQL);
        JdbcTokenRepositoryImpl store = new JdbcTokenRepositoryImpl();
        store.setDataSource(dataSource);

        abort(() -> store.createNewToken(
                new PersistentRememberMeToken(aborted, "series", "token", Date.from(Instant.now()))));

        assertThat(column("select username from persistent_logins")).containsExactly(aborted);
    }
}
