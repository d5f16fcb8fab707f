package dev.concordat.participant.statements;

import dev.concordat.participant.LastWriterWins;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.JpaVendorAdapter;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.support.TransactionTemplate;

/** The shop with the entities of a JPA provider. */
final class JpaShop implements Shop, AutoCloseable {

    private final EntityManagerFactory factory;
    private final EntityManager entities;
    private final TransactionTemplate local;

    @Entity(name = "Article")
    @Table(name = "article")
    public static class Article {
        @Id
        int id;

        int available;
    }

    @Entity(name = "VersionedArticle")
    @Table(name = "article")
    public static class VersionedArticle {
        @Id
        int id;

        int available;

        @Version
        int version;
    }

    @Entity(name = "OverwrittenArticle")
    @Table(name = "article")
    @LastWriterWins
    public static class OverwrittenArticle {
        @Id
        int id;

        int available;
    }

    /** {@code initializer} treats an object as a bean. */
    JpaShop(DataSource source, JpaVendorAdapter provider, boolean sharedCache, UnaryOperator<Object> initializer) {
        LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
        jpa.setDataSource(source);
        jpa.setJpaVendorAdapter(provider);
        // EclipseLink shares the session of units with one name.
        jpa.setPersistenceUnitName("shop-" + UUID.randomUUID());
        jpa.setManagedTypes(PersistenceManagedTypes.of(
                Article.class.getName(), VersionedArticle.class.getName(), OverwrittenArticle.class.getName()));
        jpa.setJpaPropertyMap(Map.of(
                "hibernate.cache.use_second_level_cache", "false",
                "hibernate.jdbc.batch_size", "10",
                "eclipselink.weaving", "false",
                "eclipselink.cache.shared.default", Boolean.toString(sharedCache)));
        factory = Objects.requireNonNull(((LocalContainerEntityManagerFactoryBean) initializer.apply(jpa)).getObject());
        entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        local = new TransactionTemplate((JpaTransactionManager) initializer.apply(new JpaTransactionManager(factory)));
    }

    @Override
    public TransactionTemplate local() {
        return local;
    }

    @Override
    public Sale read() {
        return sale(entities.find(Article.class, 1));
    }

    @Override
    public Sale readWithLock() {
        return sale(entities.find(Article.class, 1, LockModeType.PESSIMISTIC_WRITE));
    }

    private Sale sale(Article article) {
        return new Sale(article.available, available -> article.available = available, () -> entities.remove(article));
    }

    @Override
    public Sale readWithVersion() {
        VersionedArticle article = entities.find(VersionedArticle.class, 1);
        return new Sale(article.available, available -> article.available = available, () -> {});
    }

    Sale readAsLastWriter() {
        OverwrittenArticle article = entities.find(OverwrittenArticle.class, 1);
        return new Sale(article.available, available -> article.available = available, () -> {});
    }

    @Override
    public void sellInOneStatement() {
        entities.createQuery("update Article a set a.available = a.available - 1 where a.id = 1")
                .executeUpdate();
    }

    @Override
    public void close() {
        factory.close();
    }
}
