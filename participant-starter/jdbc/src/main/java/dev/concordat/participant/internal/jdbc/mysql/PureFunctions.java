package dev.concordat.participant.internal.jdbc.mysql;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** The words that may precede a parenthesis in a consistent read: they read no table, and neither use nor change the session. */
final class PureFunctions {

    private static final Pattern FAMILIES =
            Pattern.compile("(?:json_|st_|mbr|regexp_|column_|vec_|inet6?_|is_ipv[46])\\w*");

    private static final String KEYWORDS = """
            all and any as asc between by case columns cube default desc distinct distinctrow div else elseif end escape except
            exists group grouping if in index intersect interval into is key like member minus mod not of offset on or over
            partition range regexp return rlike rollup row rows sets some then to union until using values when while window xor
            both for leading trailing
            """;

    private static final String TYPES = """
            bigint binary bit char character datetime dec decimal double enum float int integer mediumint nchar number numeric
            nvarchar real smallint tinyint varbinary varchar varchar2
            """;

    private static final String FUNCTIONS = """
            any_value avg bit_and bit_or bit_xor count group_concat max median min std stddev stddev_pop stddev_samp sum var_pop
            var_samp variance cume_dist dense_rank first_value lag last_value lead nth_value ntile percent_rank percentile_cont
            percentile_disc rank row_number rownum
            cast coalesce convert decode decode_oracle greatest ifnull isnull least nullif nvl nvl2
            abs acos asin atan atan2 bit_count ceil ceiling conv cos cot crc32 crc32c degrees exp floor ln log log10 log2 oct pi pow
            power radians rand round sign sin sqrt tan truncate trunc
            ascii bin bit_length char_length character_length charset chr coercibility collation concat concat_ws elt export_set
            extractvalue field find_in_set format format_bytes from_base64 hex insert instr lcase left length lengthb locate lower
            lpad ltrim make_set mid natural_sort_key octet_length ord position quote repeat replace reverse right rpad rtrim sformat
            soundex space strcmp substr substring substring_index to_base64 to_char to_number trim ucase unhex updatexml upper
            weight_string
            add_months adddate addtime convert_tz curdate current_date current_time current_timestamp curtime date date_add
            date_format date_sub datediff day dayname dayofmonth dayofweek dayofyear extract from_days from_unixtime get_format hour
            last_day localtime localtimestamp makedate maketime microsecond minute month monthname now period_add period_diff
            quarter sec_to_time second str_to_date subdate subtime sysdate time time_format time_to_sec timediff timestamp
            timestampadd timestampdiff to_days to_seconds unix_timestamp utc_date utc_time utc_timestamp week weekday weekofyear year
            yearweek
            aes_decrypt aes_encrypt compress md5 random_bytes sha sha1 sha2 uncompress uncompressed_length bin_to_uuid is_uuid
            sys_guid uuid uuid_to_bin uuid_v4 uuid_v7
            astext aswkb geometrycollection geomfromtext geomfromwkb linestring multilinestring multipoint multipolygon point polygon
            x y distance string_to_vector vector_dim vector_to_string
            database schema sleep version
            """;

    private static final Set<String> WORDS = Set.of((KEYWORDS + TYPES + FUNCTIONS).split("\\s+"));

    private PureFunctions() {}

    static boolean contains(String word) {
        return WORDS.contains(word.toLowerCase(Locale.ROOT));
    }

    /** Whether the name is that of a built-in function, provided that no stored function has it. */
    static boolean isInFamily(String name) {
        return FAMILIES.matcher(name.toLowerCase(Locale.ROOT)).matches();
    }
}
