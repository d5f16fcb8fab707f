package dev.concordat.participant.statements;

import java.util.Objects;
import java.util.Set;
import javax.sql.DataSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.FilterType;
import org.springframework.data.annotation.Id;
import org.springframework.data.annotation.Version;
import org.springframework.data.jdbc.repository.config.AbstractJdbcConfiguration;
import org.springframework.data.jdbc.repository.config.EnableJdbcRepositories;
import org.springframework.data.jdbc.repository.query.Modifying;
import org.springframework.data.jdbc.repository.query.Query;
import org.springframework.data.relational.core.mapping.MappedCollection;
import org.springframework.data.relational.core.mapping.Table;
import org.springframework.data.relational.core.sql.LockMode;
import org.springframework.data.relational.repository.Lock;
import org.springframework.data.repository.CrudRepository;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** The shop with the repositories of Spring Data JDBC. */
final class SpringDataShop implements Shop, AutoCloseable {

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final TransactionTemplate local;
    private final Articles articles;
    private final VersionedArticles versioned;
    private final ReviewedArticles reviewed;

    @Table("article")
    record Article(@Id int id, int available) {}

    @Table("article")
    record VersionedArticle(
            @Id int id, int available, @Version int version) {}

    @Table("article")
    record ReviewedArticle(
            @Id int id,
            int available,
            @MappedCollection(idColumn = "article") Set<Review> reviews) {}

    @Table("review")
    record Review(String text) {}

    interface ReviewedArticles extends CrudRepository<ReviewedArticle, Integer> {}

    interface Articles extends CrudRepository<Article, Integer> {
        @Lock(LockMode.PESSIMISTIC_WRITE)
        Article findLockedById(int id);

        @Modifying
        @Query("update article set available = available - 1 where id = :id")
        void sell(int id);
    }

    interface VersionedArticles extends CrudRepository<VersionedArticle, Integer> {}

    @EnableJdbcRepositories(
            considerNestedRepositories = true,
            includeFilters =
                    @ComponentScan.Filter(
                            type = FilterType.ASSIGNABLE_TYPE,
                            classes = {Articles.class, VersionedArticles.class, ReviewedArticles.class}))
    static class Repositories extends AbstractJdbcConfiguration {}

    SpringDataShop(DataSource source, TransactionTemplate local) {
        this.local = local;
        context.getBeanFactory().registerSingleton("jdbc", new NamedParameterJdbcTemplate(source));
        context.getBeanFactory()
                .registerSingleton("transactionManager", Objects.requireNonNull(local.getTransactionManager()));
        context.register(Repositories.class);
        context.refresh();
        articles = context.getBean(Articles.class);
        versioned = context.getBean(VersionedArticles.class);
        reviewed = context.getBean(ReviewedArticles.class);
    }

    void addReview(String text) {
        ReviewedArticle article = reviewed.findById(1).orElseThrow();
        article.reviews().add(new Review(text));
        reviewed.save(article);
    }

    @Override
    public TransactionTemplate local() {
        return local;
    }

    @Override
    public Sale read() {
        return sale(articles.findById(1).orElseThrow());
    }

    @Override
    public Sale readWithLock() {
        return sale(articles.findLockedById(1));
    }

    private Sale sale(Article article) {
        return new Sale(
                article.available(),
                available -> articles.save(new Article(1, available)),
                () -> articles.delete(article));
    }

    @Override
    public Sale readWithVersion() {
        VersionedArticle article = versioned.findById(1).orElseThrow();
        return new Sale(
                article.available(),
                available -> versioned.save(new VersionedArticle(1, available, article.version())),
                () -> {});
    }

    @Override
    public void sellInOneStatement() {
        articles.sell(1);
    }

    @Override
    public void close() {
        context.close();
    }
}
