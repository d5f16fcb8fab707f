package dev.concordat.participant.conflicts;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;

/** An entity that only the guard against lost updates protects. */
@Entity
class Ticket {
    @Id
    int id;

    int sold;

    interface Mapper {
        @Select("select sold from ticket where id = 1")
        int sold();

        @Update("update ticket set sold = #{sold} where id = 1")
        void save(int sold);
    }
}
