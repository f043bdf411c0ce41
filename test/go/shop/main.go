// A counter in each of PostgreSQL (by pgx and by lib/pq) and Redis behind gin, and a call to an outside service.
package main

import (
	"database/sql"
	"io"
	"log"
	"net/http"

	"github.com/gin-gonic/gin"
	_ "github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq"
	"github.com/redis/go-redis/v9"
)

func answer(c *gin.Context, value any, err error) {
	if err != nil {
		c.String(http.StatusInternalServerError, err.Error())
		return
	}
	c.JSON(http.StatusOK, value)
}

func main() {
	router := gin.New()
	for driver, mode := range map[string]string{"pgx": "prefer", "postgres": "require"} {
		db, err := sql.Open(driver, "postgres://postgres@db/postgres?sslmode="+mode)
		if err == nil {
			_, err = db.Exec("create table if not exists counts (name text primary key, count int not null)")
		}
		if err != nil {
			log.Fatal(err)
		}
		router.POST("/"+driver, func(c *gin.Context) {
			var count int
			err := db.QueryRow("insert into counts values ($1, 1) on conflict (name) do update set count = counts.count + 1 returning count", "visits").Scan(&count)
			answer(c, count, err)
		})
	}
	cache := redis.NewClient(&redis.Options{Addr: "redis:6379"})
	router.POST("/redis", func(c *gin.Context) {
		count, err := cache.Incr(c, "visits").Result()
		answer(c, count, err)
	})
	router.POST("/outside", func(c *gin.Context) {
		var text []byte
		got, err := http.Get("https://rates.test/euro")
		if err == nil {
			defer got.Body.Close()
			text, err = io.ReadAll(got.Body)
		}
		answer(c, string(text), err)
	})
	log.Fatal(router.Run(":8080"))
}
