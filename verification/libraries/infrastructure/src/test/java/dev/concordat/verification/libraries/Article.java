package dev.concordat.verification.libraries;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.hibernate.envers.Audited;
import org.hibernate.search.mapper.pojo.mapping.definition.annotation.GenericField;
import org.hibernate.search.mapper.pojo.mapping.definition.annotation.Indexed;

/** An entity for Envers, JaVers and Hibernate Search. */
@Entity
@Audited
@Indexed
class Article {

    @Id
    String id = "";

    @GenericField
    int price;

    String note = "";

    Article() {}

    Article(String id, int price) {
        this.id = id;
        this.price = price;
    }
}
