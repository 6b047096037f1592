"""Statements that give a server MD5() and SHA1(), which MySQL 9.6 has moved into a component.

@see https://dev.mysql.com/doc/refman/9.7/en/legacy-hashing-component.html
"""
PROCEDURE = 'mysql.cdk8s_patterns_install'
# The statement fails if the component is installed, and with 8.4. Outside a procedure, that would end the init file.
INSTALL = """DELIMITER $$
CREATE PROCEDURE {0}() BEGIN
  DECLARE CONTINUE HANDLER FOR SQLEXCEPTION DO 0;
  INSTALL COMPONENT 'file://component_classic_hashing';
END$$
DELIMITER ;
CALL {0}()""".format(PROCEDURE)
STATEMENTS = ('DROP PROCEDURE IF EXISTS ' + PROCEDURE, INSTALL, 'DROP PROCEDURE ' + PROCEDURE)
