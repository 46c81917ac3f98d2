//go:build unix

package postgres

import (
	driver "gorm.io/driver/postgres"
	"gorm.io/gorm"
	"gorm.io/gorm/clause"
)

type (
	Company struct {
		ID   uint
		Name string
	}
	Group struct {
		ID   uint
		From string
	}
	Order struct {
		ID, CustomerID uint
		Total          int
	}
	Customer struct {
		gorm.Model
		Name      string
		CompanyID uint
		Company   Company
		Orders    []Order
		Groups    []Group `gorm:"many2many:memberships"`
	}
)

// gormStatements runs the usual operations of an ORM. It creates no foreign keys, whose
// checks lock tables that no statement names.
func gormStatements(c *cluster, o *lockOracle) {
	t := o.t
	db, err := gorm.Open(driver.Open("user=app port=5432 dbname=shop host="+c.dir), &gorm.Config{DisableForeignKeyConstraintWhenMigrating: true})
	must(t, err)
	for range 2 { // the second migration inspects the catalog
		must(t, db.AutoMigrate(&Company{}, &Customer{}, &Order{}))
	}
	customer := func() *Customer {
		return &Customer{Name: "ann", Company: Company{Name: "a"}, Orders: []Order{{Total: 1}, {Total: 2}}, Groups: []Group{{From: "x"}}}
	}
	stored := func() *Customer { return &Customer{Model: gorm.Model{ID: 1}} }
	must(t, db.Create(customer()).Error)
	var (
		found  []Customer
		count  int64
		buyers = db.Model(&Order{}).Select("customer_id").Session(&gorm.Session{})
		lock   = clause.Locking{Strength: "UPDATE", Options: "SKIP LOCKED"}
		lockOf = clause.Locking{Strength: "SHARE", Table: clause.Table{Name: clause.CurrentTable}}
	)
	for name, operation := range map[string]func(tx *gorm.DB) error{
		"create":         func(tx *gorm.DB) error { return tx.Create(customer()).Error },
		"batches":        func(tx *gorm.DB) error { return tx.CreateInBatches(make([]Order, 5), 2).Error },
		"upsert":         func(tx *gorm.DB) error { return tx.Clauses(clause.OnConflict{UpdateAll: true}).Create(stored()).Error },
		"find or create": func(tx *gorm.DB) error { return tx.FirstOrCreate(&Group{}, Group{From: "y"}).Error },
		"preload":        func(tx *gorm.DB) error { return tx.Preload(clause.Associations).Find(&found).Error },
		"join":           func(tx *gorm.DB) error { return tx.Joins("Company").Find(&found).Error },
		"many to many":   func(tx *gorm.DB) error { return tx.Model(stored()).Association("Groups").Find(&[]Group{}) },
		"replace":        func(tx *gorm.DB) error { return tx.Model(stored()).Association("Groups").Replace(&Group{From: "z"}) },
		"lock":           func(tx *gorm.DB) error { return tx.Clauses(lock).Where("id IN (?)", buyers).Find(&found).Error },
		"lock of":        func(tx *gorm.DB) error { return tx.Clauses(lockOf).Joins("Company").Find(&found).Error },
		"derived": func(tx *gorm.DB) error {
			return tx.Table("(?) AS b", buyers).Distinct("customer_id").Count(&count).Error
		},
		"group": func(tx *gorm.DB) error {
			return tx.Model(&Order{}).Group("total").Having("total IN (?)", buyers).Count(&count).Error
		},
		"update": func(tx *gorm.DB) error { return tx.Model(stored()).Update("company_id", buyers.Limit(1)).Error },
		"queue": func(tx *gorm.DB) error {
			return tx.Clauses(clause.Returning{}).Delete(&[]Group{}, "id IN (?)", buyers.Clauses(lock)).Error
		},
		"soft delete": func(tx *gorm.DB) error { return tx.Select(clause.Associations).Delete(stored()).Error },
	} {
		tx := db.Begin()
		var pid uint32
		must(t, tx.Exec(allocateXid).Error)
		must(t, tx.Raw("select pg_backend_pid()").Scan(&pid).Error)
		must(t, operation(tx))
		must(t, tx.Exec(o.observe(name, pid)).Error)
		must(t, tx.Rollback().Error)
	}
}
