package notes;

import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

@SpringBootApplication
@RestController
public class Notes {
    private final JdbcTemplate database;

    Notes(JdbcTemplate database) {
        this.database = database;
        database.execute("create table if not exists notes (text text primary key)");
    }

    @GetMapping("/notes")
    List<String> list() {
        return database.queryForList("select text from notes", String.class);
    }

    @PostMapping("/notes")
    void add(@RequestBody String text) {
        database.update("insert into notes values (?)", text);
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Notes.class, arguments);
    }
}
